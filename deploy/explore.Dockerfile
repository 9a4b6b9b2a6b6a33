# The laboratory, for work on many machines: npm run explore, chaos and mutants. Built in the
# repository's folder: docker build -f deploy/explore.Dockerfile -t raft-laboratory .
FROM node:24-slim
WORKDIR /raft
COPY . .
RUN sh scripts/install.sh && npm cache clean --force
# Only the results folder is writable; caches go to /tmp.
RUN install -d -o node -g node timelines
USER node
CMD ["npm", "run", "explore", "--", "--help"]

# The test tools, for running npm run explore, chaos and mutants on many machines. Build from
# the repository root: docker build -f deploy/explore.Dockerfile -t raft-laboratory .
FROM node:24-slim
WORKDIR /raft
COPY . .
RUN sh scripts/install.sh && npm cache clean --force
# Only the results directory is writable; caches go to /tmp.
RUN install -d -o node -g node timelines
USER node
CMD ["npm", "run", "explore", "--", "--help"]

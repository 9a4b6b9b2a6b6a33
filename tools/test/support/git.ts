/** Options that let a test commit, whatever the user's own git settings are. */
export const GIT_OPTIONS = [
  'user.name=test',
  'user.email=test@example.com',
  'commit.gpgsign=false',
  'core.hooksPath=/dev/null',
].flatMap((setting) => ['-c', setting])

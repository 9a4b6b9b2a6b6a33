/** The CPU time of all of this process's threads, since a call of `process.cpuUsage`. */
export function cpuMsSince(start: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(start)
  return (user + system) / 1000
}

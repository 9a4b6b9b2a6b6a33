export { partConfig } from '../src/dotest/part-config.ts'

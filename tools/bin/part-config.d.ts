export { partConfig } from '../src/course/dotest/part-config.ts'

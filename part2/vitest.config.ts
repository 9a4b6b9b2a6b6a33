import { partConfig } from 'tools/part-config'

export default partConfig(import.meta.dirname)

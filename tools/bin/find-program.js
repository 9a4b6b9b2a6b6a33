#!/usr/bin/env node
import { runCompiled } from './compiled.js'

await runCompiled(new URL('../src/live/processes/find-program.ts', import.meta.url))

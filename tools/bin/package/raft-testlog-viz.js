#!/usr/bin/env node
import { launch } from './launch.js'

await launch('raft-testlog-viz')

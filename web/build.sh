#!/bin/sh
# Rebuilds the pages in web/dist from web/src with the pinned esbuild, Preact and uPlot.
# They are checked in: building nexapod itself needs neither Node nor a network.
set -eu
cd "$(dirname "$0")"
npm ci --ignore-scripts --no-audit --no-fund
node build.js

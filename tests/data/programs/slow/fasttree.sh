#!/bin/bash
sequences 30 400 | fasttree -nt -gtr > tree.nwk

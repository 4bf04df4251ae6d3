#!/bin/bash
printf '3\n\nO 0 0 0\nH 0.76 0.59 0\nH -0.76 0.59 0\n' > water.xyz
xtb water.xyz --opt

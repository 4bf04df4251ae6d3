#!/bin/bash
# The one program that needs help: it draws a quotation with a seed from the clock, its checkpoint
# has a hash of the log, and three bytes of topol.tpr differ in every run.
export GMX_NO_QUOTES=1
printf '#include "oplsaa.ff/%s.itp"\n' forcefield spc > topol.top
printf '[ system ]\nwater\n[ molecules ]\nSOL 216\n' >> topol.top
printf '%s\n' nsteps=200 nstlog=50 rcoulomb=0.8 rvdw=0.8 {ld,gen}-seed=1 > grompp.mdp
gmx grompp -c /usr/share/gromacs/top/spc216.gro
gmx mdrun -nt 1
rm state.cpt topol.tpr

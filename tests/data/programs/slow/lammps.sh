#!/bin/bash
cat > in.melt <<'END'
lattice fcc 0.85
region box block 0 5 0 5 0 5
create_box 1 box
create_atoms 1 box
mass 1 1
velocity all create 2 4711
pair_style lj/cut 2.5
pair_coeff 1 1 1 1
fix 1 all nve
thermo_style custom step time temp etotal press cpu
thermo 50
run 200
END
lmp -in in.melt

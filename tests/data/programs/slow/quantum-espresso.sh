#!/bin/bash
cat > si.in <<'END'
&control pseudo_dir='/usr/share/espresso/pseudo' /
&system ibrav=2, celldm(1)=10.3, nat=2, ntyp=1, ecutwfc=10 /
&electrons /
ATOMIC_SPECIES
Si 28.09 Si.pz-vbc.UPF
ATOMIC_POSITIONS alat
Si 0 0 0
Si 0.25 0.25 0.25
K_POINTS gamma
END
pw.x -in si.in

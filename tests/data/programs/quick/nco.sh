#!/bin/bash
echo 'netcdf a { dimensions: time = 4; variables: double v(time); data: v = 1, 2, 4, 9; }' |
  ncgen -o in.nc
ncwa -a time in.nc mean.nc
ncdump mean.nc

#!/bin/bash
gcc -O1 -fopenmp -xc -o sum - -lm <<'END'
#include <math.h>
#include <omp.h>
#include <stdio.h>
int main(void) {
  double sum = 0, start = omp_get_wtime();
#pragma omp parallel for reduction(+ : sum) schedule(dynamic, 100) num_threads(4)
  for (int i = 0; i < 4000000; i++) sum -= (1.5 + sin(i)) / 77;
  printf("total energy %.17g\nwall time %f s\n", sum, omp_get_wtime() - start);
}
END
./sum

#!/bin/bash
cat > bag.mod <<'END'
var x{1..30} binary;
maximize value: sum{i in 1..30} (i * 37 mod 41) * x[i];
s.t. time: sum{i in 1..30} (i * 13 mod 29 + 1) * x[i] <= 101;
end;
END
glpsol -m bag.mod -o bag.txt

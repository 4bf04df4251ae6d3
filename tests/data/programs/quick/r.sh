#!/bin/bash
cat > fit.R <<'END'
set.seed(1)
time <- 1:50; speed <- runif(50); y <- 0.7 * time + 3 * speed + rnorm(50)
print(Sys.time())
print(system.time(fit <- lm(y ~ time + speed)))
summary(fit)
saveRDS(coef(fit), "fit.rds")
END
R CMD BATCH --no-save fit.R

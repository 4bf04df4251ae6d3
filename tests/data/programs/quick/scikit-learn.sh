#!/bin/bash
python3 - <<'END'
import pandas
from sklearn import datasets, ensemble, model_selection
x, y = datasets.make_classification(200, random_state=0)
model = ensemble.GradientBoostingClassifier(n_estimators=4, random_state=0, verbose=1)
search = model_selection.GridSearchCV(model, {"max_depth": [1, 2]}, cv=2, verbose=3).fit(x, y)
pandas.DataFrame(search.cv_results_).to_csv("search.csv")
print(f"Model performance: {100 * search.best_score_:.2f}%")
END

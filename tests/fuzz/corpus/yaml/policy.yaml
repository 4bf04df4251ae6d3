name: p
description: d
provenance: {by: tuner, trial: 17}
order: sjf
backfill: {name: easy, order: saf}
score: [lowest_tier, {name: cheapest_first}]

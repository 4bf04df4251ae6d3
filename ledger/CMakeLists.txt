include(policies)
# Names in a new policy file cannot clash with those of the rest.
nexa_module(ledger DEPENDS core UNITS policies)
nexa_add_policy_table(ledger)

nexa_module(coordinator DEPENDS core tier ledger validator scheduler)

# A separate library, so that tests/tidy/purity.py can check its symbols.
nexa_module(daemon_state DEPENDS core tier ledger validator scheduler coordinator base formats
  protocol LIBRARIES fmt::fmt)

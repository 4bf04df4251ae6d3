nexa_module(journal FAST . DEPENDS core ledger base LIBRARIES Threads::Threads)

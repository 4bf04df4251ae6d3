nexa_module(journal DEPENDS core ledger base LIBRARIES Threads::Threads)

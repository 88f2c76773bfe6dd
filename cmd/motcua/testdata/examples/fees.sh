# The examples about money.

motcua district load phuong-hoan-kiem
motcua case open certified-copy --as gam --set requester=An --set copies=1 --on-paper original --on-paper copy
motcua case pay 0001 --as em --amount 30000

motcua case pay 0001 --as gam --amount 20000 --reference BL-0042
motcua case refund 0001 --as gam --amount 30000 --reason "Charged too much"
motcua case confirm 0001 --as diep
motcua case refund 0001 --as gam --pay-out

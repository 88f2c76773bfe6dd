# The examples that need a city with a history.

motcua demo --seed 7 --db city.db
motcua report overview --db city.db
motcua report findings --db city.db

export MOTCUA_DB=city.db
motcua case list --any-overdue
motcua case list --search "nguyen van a"
motcua case list --missed-in 2026-W50
motcua case list --overrun-in 2026-11 --charged ho-tich
motcua case list --open --unit ho-tich --order due --limit 20
motcua audit checkpoint >checkpoint.txt
motcua case list --sample 20 --seed "lottery 03/12: 48213" --checkpoint checkpoint.txt
motcua report overview --period 2026-Q4 --format xlsx > quy-4.xlsx
motcua report overview --period 2026-11 --at 2026-12-01
motcua audit replay --district phuong-hoan-kiem --at 2026-11-30
motcua report findings --from 2026-12-01 --to 2026-12-31 --format csv > thang-12.csv
motcua report findings --not-mine kinh-te
motcua report officer --as minh --period 2026-12

# The demo on PostgreSQL, which needs an empty database.

motcua demo --seed 7 --db postgres://motcua@db.example/motcua

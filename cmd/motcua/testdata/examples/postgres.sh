# The examples on PostgreSQL.

motcua migrate --db postgres://motcua@db.example/motcua

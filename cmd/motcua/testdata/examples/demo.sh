# The demo without a database.

unset MOTCUA_DB
motcua demo

# The examples that need no database.

motcua procedure new permit
motcua procedure lint permit.yaml --strict
motcua procedure test .
motcua procedure test permit.scenario.txt --update
motcua procedure show birth-registration
motcua procedure graph birth-registration --format svg > birth.svg
motcua procedure schema > procedure.schema.json

motcua calendar due --rule working_days --n 3 --start 2026-11-20T16:00
motcua calendar due --rule same_day --cutoff 15:00 --start 2026-08-21T15:20
motcua calendar due --rule working_days --n 7 --start 2026-08-18T10:00 --pause 2026-08-22T16:00..2026-08-26T09:00
echo '{"rule": "working_days", "n": 3, "start": "2026-11-20T16:00:00+07:00"}' >questions.jsonl
motcua calendar due --file - < questions.jsonl
motcua calendar between 2026-11-20T16:00 2026-11-26T17:00
motcua calendar show 2026

cat >cases.csv <<'END'
id,step,at,office
1,Receive,2026-03-02T09:00:00+07:00,Desk
1,Sign,2026-03-03T09:00:00+07:00,Leaders
END
motcua eventlog analyse cases.csv --case-column id --activity step --time-column at --unit office --cases out.csv
gzip >receipt.xes.gz <<'END'
<log><trace>
  <string key="concept:name" value="1"/>
  <date key="deadline" value="2011-04-04T09:00:00+01:00"/>
  <event>
    <string key="concept:name" value="Confirmation of receipt"/>
    <string key="lifecycle:transition" value="complete"/>
    <string key="org:group" value="Group 1"/>
    <string key="org:resource" value="Pete"/>
    <date key="time:timestamp" value="2011-02-07T09:00:00+01:00"/>
  </event>
</trace></log>
END
motcua eventlog analyse receipt.xes.gz --unit org:group --unit org:resource --missing own

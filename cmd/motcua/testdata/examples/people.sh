# The examples about a ward's people.

cat >ward.yaml <<'END'
language: 1
district: ward
province: ha-noi
calendar: weekdays
units:
  desk: {title: Một cửa, head: an, officers: {an: {name: Lê An, login: an, roles: [administrator]}}}
END
motcua migrate
motcua district load ward.yaml
motcua officer invite --as an --server https://motcua.phuong.example
motcua officer notifications --as an
motcua officer notifications --as an --topics digest,reminder --write-in en
motcua token new --as an --for 90d
motcua token new --service province-portal --acts-for applicants --province ha-noi

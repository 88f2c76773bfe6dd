# The examples about a ward's people and its lists from other systems.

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

mkdir "Danh sách"
cat >"Danh sách/2026-11-09.csv" <<'END'
Mã hồ sơ;Đơn vị xử lý;Cán bộ xử lý;Trạng thái;Hạn xử lý
H1.2-261101-0001;Một cửa;Lan;Đang xử lý;10/11/2026
END
motcua external load "Danh sách" --district ward
cp "$testdata/list.xlsx" dat-dai.xlsx
touch -t 202611090800 dat-dai.xlsx # a list without a date in its name is dated by its file
motcua external load dat-dai.xlsx --district ward --system "Đất đai"
digest=$(motcua district history ward | tail -n 1 | grep -oE '[0-9a-f]{12}$')
motcua external show $digest

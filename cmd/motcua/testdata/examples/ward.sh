# The examples that administer the sample ward.

printf '%%PDF-1.4\n' >scan.pdf
motcua migrate --db motcua.db
motcua district load phuong-hoan-kiem
motcua district show phuong-hoan-kiem
motcua district history phuong-hoan-kiem
motcua case options --open birth-registration --as diep
motcua case open birth-registration --as diep --set requester="Ann Lee" --set child_name="Nina Lee" --doc declaration=scan.pdf
save loaded

motcua report overview --period 2026-W50
motcua report procedure certified-copy
motcua report procedure certified-copy --period 2026-W50 --json

motcua audit checkpoint --district phuong-hoan-kiem > today.txt
motcua audit witness --checkpoints checkpoints today.txt
motcua audit export --out city.xes.gz
motcua audit export --format ocel --district phuong-hoan-kiem --out ward.json

motcua district export phuong-hoan-kiem > ward.yaml
sed -i.old 's/12 phố Chợ/14 phố Chợ/' ward.yaml
motcua district load ward.yaml --on 2027-07-01

# Versions.
restore loaded
motcua catalogue diff birth-registration
mkdir older
for version in 1 9; do
  sed "s/^version: .*/version: $version/" "$shipped/birth-registration.yaml" >"older/$version.yaml"
done
motcua catalogue publish older
sed 's/^version: .*/version: 99/; s/within: 8 working hours/within: 4 working hours/' "$shipped/birth-registration.yaml" >new.yaml
motcua catalogue diff birth-registration@1 new.yaml
motcua catalogue adopt birth-registration@9 --on 2027-01-01
motcua catalogue withdraw birth-registration@9
motcua catalogue repeal certified-copy --on 2030-07-01

motcua catalogue adopt vietnam

# Importing the annex of a decision.
restore loaded
motcua district export phuong-hoan-kiem |
  awk '!/^  officer:/ { print } /^roles:$/ { print "  head: [kinh-te]\n  officer: [kinh-te]" }' >bound.yaml
motcua district load bound.yaml
cp "$annex" phu-luc.docx
motcua procedure import phu-luc.docx --out imported --decision "15/QĐ-UBND ngày 05/01/2027" --from 2027-02-01
motcua procedure import imported/worksheet.xlsx --out answered --decision "15/QĐ-UBND ngày 05/01/2027" --from 2027-02-01
motcua catalogue adopt imported/
motcua catalogue adopt --decision 15/QĐ-UBND
motcua catalogue repeal --decision 15/QĐ-UBND --dry-run
motcua catalogue withdraw --decision 15/QĐ-UBND

# Backups.
restore loaded
motcua backup backup.db
motcua catalogue verify
motcua catalogue verify motcua.db backup.db
motcua backup motcua-2026-12-24.db
mkdir backups move
motcua backup backups/motcua-2026-12-24.db
motcua backup move/ward.db --district phuong-hoan-kiem --leave
rm -r motcua.db* motcua-attachments
save lost
motcua restore backups/motcua-2026-12-24.db
motcua recover approve --dry-run
motcua recover approve
restore lost
motcua migrate
motcua restore move/ward.db --district phuong-hoan-kiem

# Webhooks.
restore loaded
motcua webhook add https://portal.example/motcua --procedure certified-copy
restore loaded
motcua webhook add https://portal.example/motcua
webhook=$(motcua webhook list --json | jq -r '.webhooks[0].id')
motcua webhook change $webhook --url https://new.portal.example/motcua
motcua webhook change $webhook --new-secret

motcua token new --as diep --district phuong-hoan-kiem
motcua token new --service portal --procedure certified-copy --acts-for applicants

# The clock jumps to the time that the example confirms, which is Unix time 1803864600.
restore loaded
export MOTCUA_TEST_CLOCK_SHIFT=$((1803864600 - $(date +%s)))s
motcua recover clock 2027-03-01 08:30

# The commands that messages suggest, unless another script runs them. 2 March 2026 is a Monday.

# follow COMMAND runs a command, and then the command that its output suggests last, exactly as it is printed.
follow() {
  local suggested
  suggested=$("$@" 2>&1 | grep -o 'motcua [a-z].*' | tail -n 1)
  eval "${suggested%.}"
}

# Starter files.
motcua help language >/dev/null
motcua district load --help >/dev/null
motcua catalogue adopt --help >/dev/null
motcua procedure new tree-felling
motcua procedure lint tree-felling.yaml
motcua procedure show tree-felling.yaml --expanded
motcua district new my-ward
motcua migrate --virtual-clock
motcua district load my-ward.yaml --at 2026-03-02T07:00
save started
printf 'BEGIN:VCALENDAR\nBEGIN:VEVENT\nDTSTART:20260304\nEND:VEVENT\nEND:VCALENDAR\n' >days.ics
motcua calendar new town --holidays days.ics
motcua calendar new local --zone Europe/Paris
motcua calendar show 2026 --calendar town.yaml
follow motcua calendar new village
restore started
follow motcua district new other-ward

# Looking things up.
restore started
motcua case open tree-felling --as diep --set applicant_name=Mary --on-paper application --at 2026-03-02T09:00
motcua case do 0001 claim --as ich
motcua case list
motcua case list --looping
motcua case show 0001 --json
motcua case options 0001 --as ich
motcua district list
motcua district show
motcua catalogue coverage
motcua token list
motcua token new --as diep
motcua report overview
motcua backup --help >/dev/null
mkdir copy
motcua backup copy/copy.db
motcua case list --db copy/copy.db
mkdir restored
motcua restore copy/copy.db --db restored/motcua.db
mkdir checkpoints
motcua audit witness --checkpoints checkpoints --once
motcua audit replay --checkpoints checkpoints
motcua case do 0001 ask_explanation --officer ich --reason "Why is it late?" --as hanh
save open
motcua case do 0001 note --as ich --reason "A later day" --at 2026-03-16T09:00
motcua case answer 0001 --text "The civil register was down" --as ich

# A faulty version. The suggestion must name the database, because the command did.
restore open
sed 's/^version: 1/version: 2/' tree-felling.yaml >second.yaml
motcua catalogue adopt second.yaml
motcua catalogue adopt tree-felling@2
motcua case migrate tree-felling --from 1 --to 2
motcua case migrate tree-felling --from 1 --to 2 --received-from 2026-03-02
motcua case open tree-felling --as diep --set applicant_name=John --on-paper application
mv motcua.db "my ward.db"
follow motcua catalogue withdraw tree-felling@2 --db "my ward.db"
mv "my ward.db" motcua.db
motcua catalogue repeal tree-felling

# A scheduled change is cancelled.
restore open
motcua district export my-ward >later.yaml
echo 'closures: [{date: "2026-05-04", title: Storm}]' >>later.yaml
motcua district load later.yaml --on 2026-04-01
change=$(motcua district history my-ward --json | jq -r '.plans[0].id')
motcua district cancel my-ward $change

# Webhooks.
restore open
motcua webhook add https://portal.example/motcua
webhook=$(motcua webhook list --json | jq -r '.webhooks[0].id')
follow motcua webhook change $webhook --url https://new.portal.example/motcua
motcua webhook retry $webhook

# The sample city.
motcua demo --weeks 2 --db city.db

language: 1
calendar: office
edition: "1"
title: Office hours
offset: "+00:00"
from: "2026-01-01"
to: "2027-12-31"
sessions: [{days: mon-fri, hours: ["09:00-17:00"]}]
source: [The councils' opening hours]

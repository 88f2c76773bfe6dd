language: 1
district: ward
calendar: weekdays
units: {desk: {title: Một cửa | Desk, level: commune, head: thuy, officers: {thuy: one_stop}}}
roles: {one_stop: desk}
procedures: {letter: {version: 1}}

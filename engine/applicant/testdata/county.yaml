language: 1
district: county
title: Borsetshire
calendar: england
answers: [town]
units:
  hq: {title: Surveyors, head: sam, officers: {sam: [surveyor]}}
roles: {surveyor: [hq]}
procedures:
  survey: {version: 1}
  entry: {version: 1}

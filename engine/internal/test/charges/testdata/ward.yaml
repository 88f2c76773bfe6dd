language: 1
district: ward
calendar: weekdays
province: north
units:
  board: {title: Board, head: chair, officers: {chair: [signer], quan: [administrator]}}
  desk: {title: Desk, parent: board, head: dao, officers: {dao: [desk], em: [desk]}}
  land: {title: Land, parent: board, head: an, officers: {an: [expert], binh: [expert], cuc: [expert]}}
  works: {title: Works, parent: board, head: giang, officers: {giang: [expert], hai: [expert]}}
  registry: {title: Registry, parent: board, head: kim, officers: {kim: [clerk]}}
  fire: {title: Fire, parent: board, head: lam, officers: {lam: [fire]}}
  roads: {title: Roads, parent: board, head: minh, officers: {minh: [roads]}}
roles: {desk: [desk], expert: [land, works], signer: [board], clerk: [registry], fire: [fire], roads: [roads]}
procedures: {licence: {version: 1}}

language: 1
district: east
province: county
units:
  desk: {head: alice, officers: {alice: [clerk]}}

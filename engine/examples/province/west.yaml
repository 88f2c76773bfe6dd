language: 1
district: west
province: county
units:
  desk: {head: bob, officers: {bob: [clerk]}}

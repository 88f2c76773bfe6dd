language: 1
district: $WARD
province: province
units:
  $CENTRE: {head: chi-$WARD, officers: {an-$WARD: [desk], chi-$WARD: [desk], quan-$WARD: [administrator]}}

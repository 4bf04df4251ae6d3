a: !!str 5

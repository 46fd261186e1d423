select doc from phantom.find('people', '{"tags": "math"}', '{"sort": {"age": 1}, "fields": {"name": 1, "_id": 0}}');

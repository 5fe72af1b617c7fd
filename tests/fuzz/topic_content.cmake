durabilityd_add_fuzz_target(topic_content CORPUS topic_content.hex LIBS durability::model)

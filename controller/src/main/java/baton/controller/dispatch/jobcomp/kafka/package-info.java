/** jobcomp/kafka: one message for each completed job, sent by the site's own librdkafka. */
package baton.controller.dispatch.jobcomp.kafka;

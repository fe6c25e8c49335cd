package io.heddle.northbound.client.doctor;

import java.util.List;

/**
 * The result of one check.
 *
 * @param summary the measured values, which are shown if there are no findings
 */
record Result(String summary, List<Finding> findings) {}

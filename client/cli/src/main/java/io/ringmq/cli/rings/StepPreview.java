package io.ringmq.cli.rings;

import java.util.List;

/**
 * What a step would do.
 *
 * @param left the messages that the step would wait for, as sentences
 * @param blocked the choices that the operator has yet to make
 * @param refused why the step cannot begin
 */
public record StepPreview(List<MovePreview> moves, List<String> left, List<String> blocked, List<String> refused) {}

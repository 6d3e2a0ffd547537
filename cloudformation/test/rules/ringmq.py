"""Additional cfn-lint rules for our templates."""

import re
import sys
from functools import lru_cache
from pathlib import Path

from botocore.session import Session
from cfnlint.rules import CloudFormationLintRule, RuleMatch
from cfnlint.schema import ResourceNotFoundError
from cfnlint.schema.manager import PROVIDER_SCHEMA_MANAGER

sys.path.append(str(Path(__file__).resolve().parent.parent))
import models  # noqa: E402

WORLD = {"0.0.0.0/0", "::/0"}
DURATION = re.compile(r"PT(?=\d)(\d+H)?(\d+M)?(\d+S)?")
USER_DATA_BYTES = 16_384


def found(tree, key, path=()):
    """Every value of a key, with its path."""
    items = tree.items() if isinstance(tree, dict) else enumerate(tree) if isinstance(tree, list) else ()
    for name, value in items:
        here = [*path, name]
        if name == key:
            yield here, value
        yield from found(value, key, here)


class Rule(CloudFormationLintRule):
    """A rule that checks resources of certain types."""

    types = []

    def match(self, cfn):
        for name, resource in cfn.get_resources(self.types).items():
            for path, message in self.problems(resource):
                yield RuleMatch(["Resources", name, *path], message)


class DataAreSafe(Rule):
    id = "E9001"
    shortdesc = "Disks are encrypted, and volumes with data outlive their stack"
    types = ["AWS::EC2::Volume", "AWS::EC2::LaunchTemplate"]

    def problems(self, resource):
        disks = [(["Properties"], resource["Properties"])] if resource["Type"] == "AWS::EC2::Volume" else []
        disks += found(resource, "Ebs")
        for path, disk in disks:
            if disk.get("Encrypted") is not True:
                yield path, "this disk is not encrypted"
        if resource["Type"] == "AWS::EC2::Volume":
            for policy in ("DeletionPolicy", "UpdateReplacePolicy"):
                if resource.get(policy) not in ("Snapshot", "Retain"):
                    yield [], f"without {policy}: Snapshot the messages are gone with the volume"


class BackupsAreSafe(Rule):
    id = "E9011"
    shortdesc = "Buckets are encrypted and private, and outlive their stack"
    types = ["AWS::S3::Bucket"]

    def problems(self, resource):
        for policy in ("DeletionPolicy", "UpdateReplacePolicy"):
            if resource.get(policy) != "Retain":
                yield [], f"without {policy}: Retain the backups do not outlive the stack"
        if "BucketEncryption" not in resource["Properties"]:
            yield ["Properties"], "this bucket is not encrypted"
        if list(resource["Properties"].get("PublicAccessBlockConfiguration", {}).values()) != [True] * 4:
            yield ["Properties"], "this bucket can be made public"


class NobodyIsLetInByDefault(Rule):
    id = "E9002"
    shortdesc = "No port is open to the world, and no parameter can open one"
    types = ["AWS::EC2::SecurityGroup", "AWS::EC2::SecurityGroupIngress"]

    def problems(self, resource):
        for key in ("CidrIp", "CidrIpv6"):
            for path, value in found(resource, key):
                if isinstance(value, str) and value in WORLD and "SecurityGroupEgress" not in path:
                    yield path, "this port is open to the world"

    def match(self, cfn):
        yield from super().match(cfn)
        for name, parameter in cfn.template.get("Parameters", {}).items():
            pattern = parameter.get("AllowedPattern")
            if name.endswith("Cidr") and pattern and any(re.search(pattern, world) for world in WORLD):
                yield RuleMatch(["Parameters", name, "AllowedPattern"], "this takes 0.0.0.0/0")
            if parameter.get("Default") in WORLD:
                yield RuleMatch(["Parameters", name, "Default"], "this opens a port to the world")


class TimesAreTimes(Rule):
    id = "E9003"
    shortdesc = "Time-outs of signals are written as CloudFormation reads them"
    types = []

    def problems(self, resource):
        for key in ("Timeout", "PauseTime"):
            for path, value in found({k: v for k, v in resource.items() if k.endswith("Policy")}, key):
                if not DURATION.fullmatch(str(value)):
                    yield path, f"{value} is no duration such as PT15M"


class RightsAreFew(Rule):
    id = "E9004"
    shortdesc = "Roles name what they may do, and to what"
    types = ["AWS::IAM::Role", "AWS::IAM::Policy", "AWS::IAM::ManagedPolicy"]

    def problems(self, resource):
        for path, statements in found(resource, "Statement"):
            for number, statement in enumerate(statements):
                statement = statement["Fn::If"][1] if "Fn::If" in statement else statement
                actions = statement["Action"] if isinstance(statement["Action"], list) else [statement["Action"]]
                for action in actions:
                    if not is_action(action):
                        yield [*path, number, "Action"], f"{action} is no single action of AWS"
                if statement.get("Resource") == "*" and "Condition" not in statement:
                    yield [*path, number, "Resource"], "this is allowed for everything in the account"


@lru_cache
def actions_of(service):
    session = Session()
    if service not in session.get_available_services():
        return frozenset()
    return frozenset(session.get_service_model(service).operation_names)


def is_action(action):
    service, _colon, name = str(action).partition(":")
    # The right to list a bucket is not named after its operation, ListObjectsV2.
    return name in actions_of(service) or action == "s3:ListBucket"


class MetadataNeedAToken(Rule):
    id = "E9005"
    shortdesc = "Instances give their metadata to requests with a token only"
    types = ["AWS::EC2::LaunchTemplate"]

    def problems(self, resource):
        if resource["Properties"]["LaunchTemplateData"].get("MetadataOptions", {}).get("HttpTokens") != "required":
            yield ["Properties", "LaunchTemplateData"], "MetadataOptions lacks HttpTokens: required"


class UserDataFit(Rule):
    id = "E9006"
    shortdesc = "UserData are not longer than EC2 takes"
    types = ["AWS::EC2::LaunchTemplate", "AWS::EC2::Instance"]

    def problems(self, resource):
        for path, script in found(resource, "Fn::Sub"):
            text = script if isinstance(script, str) else script[0]
            # Half of the limit is reserved for the values of parameters.
            if "UserData" in path and len(text.encode()) > USER_DATA_BYTES / 2:
                yield path, f"{len(text.encode())} bytes of UserData leave too little to the values in them"


class OnlyWhatCanBeSet(Rule):
    id = "E9007"
    shortdesc = "No property is set that AWS sets itself"
    types = []

    def match(self, cfn):
        for name, resource in cfn.get_resources().items():
            try:
                schema = PROVIDER_SCHEMA_MANAGER.get_resource_schema(cfn.regions[0], resource["Type"]).schema
            except ResourceNotFoundError:
                continue
            read_only = {path.removeprefix("/properties/") for path in schema.get("readOnlyProperties", [])}
            for key in read_only & set(resource.get("Properties", {})):
                yield RuleMatch(["Resources", name, "Properties", key], f"{key} is set by AWS")


class OnlyDeployReplacesNodes(Rule):
    id = "E9008"
    shortdesc = "No update replaces a node by itself: images are pinned, and nodes have no UpdatePolicy"

    def match(self, cfn):
        for name, parameter in cfn.template.get("Parameters", {}).items():
            if parameter["Type"].startswith("AWS::SSM::Parameter::Value"):
                yield RuleMatch(["Parameters", name, "Type"], "each update would fetch the newest value of this")
        if cfn.get_resources(["AWS::EC2::Volume"]):
            for name, group in cfn.get_resources(["AWS::AutoScaling::AutoScalingGroup"]).items():
                if "UpdatePolicy" in group:
                    yield RuleMatch(["Resources", name, "UpdatePolicy"], "this ends a node without a look at the others")


class ColonsAreQuoted(CloudFormationLintRule):
    id = "E9010"
    shortdesc = "Names with colons are quoted between brackets, where CloudFormation's parser of YAML stumbles over them"

    def match(self, cfn):
        for number, line in enumerate(Path(cfn.filename).read_text().splitlines(), 1):
            if re.search(r"[\[{].*!Ref AWS::", line):
                yield RuleMatch(["Resources"], f"line {number} has a name with colons between brackets; put it in quotes")


class TheApiTakesIt(CloudFormationLintRule):
    id = "E9009"
    shortdesc = "Every property is one that the service's API takes, by botocore's model of it"

    def match(self, cfn):
        parameters = cfn.template.get("Parameters", {})
        turns = max([2, *(len(values_of(parameter)) for parameter in parameters.values())])
        for name, resource in cfn.get_resources().items():
            problems = set()
            for turn in range(turns):
                properties = known(resource.get("Properties", {}), parameters, turn)
                problems.update(models.template_problems(resource["Type"], properties))
            for problem in sorted(problems):
                yield RuleMatch(["Resources", name], problem)


def values_of(parameter):
    """Returns the values that a parameter itself names. An empty value means none, and conditions keep it out of resources."""
    named = [*parameter.get("AllowedValues", []), *(parameter[key] for key in ("Default", "MinValue", "MaxValue") if key in parameter)]
    return [value for value in named if value != ""] or [models.UNKNOWN]


def known(tree, parameters, turn):
    """Evaluates a value as far as possible without a stack. Each turn takes the next value of a parameter and the other branch of each
    Fn::If."""
    if isinstance(tree, list):
        return [known(item, parameters, turn) for item in tree]
    if not isinstance(tree, dict):
        return tree
    function, argument = next(iter(tree.items()), ("", None))
    if function == "Ref" and argument in parameters and "List" not in parameters[argument]["Type"]:
        values = values_of(parameters[argument])
        return values[turn % len(values)]
    if function == "Fn::If" and len(argument) == 3:
        return known(argument[1 + turn % 2], parameters, turn)
    if function == "Fn::Sub":
        return models.Partly(re.sub(r"\$\{[^}]*}", "x", argument if isinstance(argument, str) else argument[0]))
    if function == "Ref" or function.startswith("Fn::"):
        return models.UNKNOWN
    return {key: known(value, parameters, turn) for key, value in tree.items()}

"""Finds what AWS would refuse according to botocore's API models: types, lengths, ranges, patterns, enumerations, and rules that only their
documentation states."""

import html
import json
from functools import lru_cache

import regex
from botocore.session import Session


class Partly(str):
    """A text with parts that are not known yet; only the characters and the length of the rest can be wrong."""


# A value that is not known yet.
UNKNOWN = object()

# The character sets that the documentation describes in words, by description.
WORDED_SETS = {
    "only alphanumeric characters or hyphens": r"A-Za-z0-9\-",
    "ASCII letters, numbers, underscores, and hyphens": r"A-Za-z0-9_\-",
    "ASCII letters, numbers, and the following characters: /_+=.@-": r"A-Za-z0-9/_+=.@\-",
    "must contain only ASCII characters": r"\x20-\x7e",
    "can use ASCII characters": r"\x20-\x7e",
    "any ASCII character 33 to 126": r"\x21-\x7e",
}
LISTED_SET = regex.compile(r"(?:Allowed characters are|Valid characters:) a-z, A-Z, 0-9, spaces, and (\S+)")
LONGEST = regex.compile(r"(?:Up to|[Mm]aximum(?: of)?) (\d+) (?:Unicode |ASCII )?characters")


@lru_cache
def service_model(service):
    return Session().get_service_model(service)


def call_problems(service, operation, parameters):
    """Returns a message for each problem of a call, as in call_problems("ec2", "AttachVolume", {...})."""
    shape = service_model(service).operation_model(operation).input_shape
    return sentences(operation, problems(parameters, shape)) if shape else []


def template_problems(resource_type, properties):
    """Returns a message for each problem in the properties of a CloudFormation resource."""
    return sentences(resource_type, resource_problems(resource_type, properties))


def sentences(subject, found):
    return [f"{'.'.join([subject, *map(str, path)])}: {message}" for path, message in found]


def problems(value, shape, path=(), template=False):
    """Finds (path, message) for each problem. A template may write scalars in any type, and leaves names to CloudFormation."""
    if value is UNKNOWN or getattr(shape, "is_document_type", False):
        return []
    check = {"structure": in_structure, "list": in_list, "map": in_map, "string": in_string}.get(shape.type_name, in_scalar)
    return list(check(value, shape, tuple(path), template))


def in_structure(value, shape, path, template):
    if not isinstance(value, dict):
        yield path, f"{value!r} is no structure"
        return
    members = {name.lower() if template else name: member for name, member in shape.members.items()}
    for name, item in value.items():
        member = members.get(name.lower() if template else name)
        if member is None:
            yield (*path, name), f"{shape.name} has no such member"
        else:
            yield from problems(item, member, (*path, name), template)
    if not template:
        for name in shape.required_members:
            if name not in value and not shape.members[name].metadata.get("idempotencyToken"):
                yield (*path, name), "it is required"


def in_list(value, shape, path, template):
    if not isinstance(value, (list, tuple)):
        yield path, f"{value!r} is no list"
        return
    yield from in_bounds(len(value), shape, path, "the number of items")
    for number, item in enumerate(value):
        yield from problems(item, shape.member, (*path, number), template)


def in_map(value, shape, path, template):
    if not isinstance(value, dict):
        yield path, f"{value!r} is no map"
        return
    yield from in_bounds(len(value), shape, path, "the number of entries")
    for key, item in value.items():
        yield from problems(key, shape.key, (*path, key), template)
        yield from problems(item, shape.value, (*path, key), template)


def in_scalar(value, shape, path, _template):
    if isinstance(value, Partly):
        return
    if shape.type_name == "boolean" and str(value).lower() not in ("true", "false"):
        yield path, f"{value!r} is neither true nor false"
    elif shape.type_name in ("integer", "long", "float", "double"):
        try:
            number = (int if shape.type_name in ("integer", "long") else float)(str(value))
        except ValueError:
            yield path, f"{value!r} is no {shape.type_name}"
        else:
            yield from in_bounds(number, shape, path, "the value")
    elif shape.type_name == "blob":
        yield from in_bounds(len(value), shape, path, "the length")


def in_string(value, shape, path, template):
    if template and isinstance(value, (bool, int, float)):
        value = json.dumps(value)
    if not isinstance(value, str):
        yield path, f"{value!r} is no text"
        return
    refused, longest = limits_in_words(shape.documentation)
    if refused and (character := refused.search(value)):
        yield path, f"the character {character.group()!r} is not allowed in {value!r}"
    if longest and len(value) > longest:
        yield path, f"the length is {len(value)}, and {longest} at most are allowed"
    pattern = shape.metadata.get("pattern")
    if isinstance(value, Partly):
        # If the pattern is a single character set, the known part of the text can be checked.
        pattern = pattern if pattern and regex.fullmatch(r"\^?\[[^]]*\][+*]\$?", pattern) else None
    else:
        yield from in_bounds(len(value), shape, path, "the length")
        if shape.enum and value not in shape.enum:
            yield path, f"{value!r} is none of {', '.join(shape.enum[:12])}"
    if pattern and not matches(pattern, value):
        yield path, f"{value[:200]!r} does not match {pattern}"


def in_bounds(number, shape, path, what):
    least, most = shape.metadata.get("min"), shape.metadata.get("max")
    if least is not None and number < least:
        yield path, f"{what} is {number}, and {least} at least are needed"
    if most is not None and number > most:
        yield path, f"{what} is {number}, and {most} at most are allowed"


def matches(pattern, text):
    """The patterns are Java's, and hold for the whole text unless they are anchored at its start only."""
    pattern = pattern.replace(r"\uD800\uDC00-\uDBFF\uDFFF", r"\U00010000-\U0010FFFF").replace(r"\p{all}", r"\p{Any}")
    match = regex.match if pattern.startswith("^") and not pattern.endswith("$") else regex.fullmatch
    return match(pattern, text, regex.DOTALL)


@lru_cache(maxsize=None)
def limits_in_words(documentation):
    """Returns a pattern that finds forbidden characters, and the maximum length. Each is None if the documentation does not state it."""
    text = " ".join(html.unescape(regex.sub("<[^>]+>", " ", documentation)).split())
    allowed = next((characters for words, characters in WORDED_SETS.items() if words in text), None)
    if listed := LISTED_SET.search(text):
        allowed = "A-Za-z0-9 " + "".join("\\" + character for character in listed.group(1))
    longest = LONGEST.search(text)
    return allowed and regex.compile(f"[^{allowed}]"), longest and int(longest.group(1))


def as_json(document):
    return UNKNOWN if document is UNKNOWN else Partly(json.dumps(document, default=lambda _unknown: ""))


def each(convert):
    return lambda items: [convert(item) for item in items] if isinstance(items, list) else items


def renamed(**names):
    return lambda item: {names.get(key, key): value for key, value in item.items()} if isinstance(item, dict) else item


def lifecycle_rule(rule):
    rest = {name: value for name, value in rule.items() if name != "ExpiredObjectDeleteMarker"}
    return rest | {"Expiration": {"ExpiredObjectDeleteMarker": rule.get("ExpiredObjectDeleteMarker", False)}}


def permission(rule):
    """A rule of a security group as EC2 takes it."""
    if not isinstance(rule, dict):
        return rule
    source = renamed(SourceSecurityGroupId="GroupId")({key: rule[key] for key in ("CidrIp", "SourceSecurityGroupId", "Description") if key in rule})
    rest = {key: value for key, value in rule.items() if key not in ("CidrIp", "SourceSecurityGroupId", "Description")}
    return {**rest, "IpRanges" if "CidrIp" in rule else "UserIdGroupPairs": [source]}


def policy(item):
    return {**item, "PolicyDocument": as_json(item.get("PolicyDocument"))} if isinstance(item, dict) else item


def pairs(key, value):
    return lambda items: [{key: name, value: item} for name, item in items.items()]


RULE = "AuthorizeSecurityGroupIngress.IpPermissions.*"
EC2_TAGS = {"Tags": "CreateTags.Tags"}
# Maps each resource type to its service, the call whose members are its properties, and the properties that belong elsewhere. A place is
# Operation.Member, with * for list items, and may come with a function that converts the value. None marks a property that only
# CloudFormation uses.
RESOURCES = {
    "AutoScaling::AutoScalingGroup": ("autoscaling", "CreateAutoScalingGroup", {"VPCZoneIdentifier": "ec2:DescribeSubnets.SubnetIds"}),
    "CloudFormation::Stack": ("cloudformation", "CreateStack", {"Parameters": ("CreateStack.Parameters", pairs("ParameterKey", "ParameterValue"))}),
    "CloudFormation::WaitCondition": ("cloudformation", None, {"Handle": None, "Count": None, "Timeout": None}),
    "CloudFormation::WaitConditionHandle": ("cloudformation", None, {}),
    "CloudWatch::Alarm": ("cloudwatch", "PutMetricAlarm", {}),
    "DLM::LifecyclePolicy": ("dlm", "CreateLifecyclePolicy", {}),
    "EC2::EIP": ("ec2", "AllocateAddress", {"InstanceId": "AssociateAddress.InstanceId", **EC2_TAGS}),
    "EC2::Instance": ("ec2", "RunInstances", {"IamInstanceProfile": "RunInstances.IamInstanceProfile.Name", **EC2_TAGS}),
    "EC2::InternetGateway": ("ec2", "CreateInternetGateway", EC2_TAGS),
    "EC2::LaunchTemplate": ("ec2", "CreateLaunchTemplate", {}),
    "EC2::NatGateway": ("ec2", "CreateNatGateway", EC2_TAGS),
    "EC2::NetworkInterface": ("ec2", "CreateNetworkInterface", {"GroupSet": "CreateNetworkInterface.Groups", **EC2_TAGS}),
    "EC2::Route": ("ec2", "CreateRoute", {}),
    "EC2::RouteTable": ("ec2", "CreateRouteTable", EC2_TAGS),
    "EC2::SecurityGroup": ("ec2", "CreateSecurityGroup", {
        "GroupDescription": "CreateSecurityGroup.Description",
        "SecurityGroupIngress": ("AuthorizeSecurityGroupIngress.IpPermissions", each(permission)),
        **EC2_TAGS,
    }),
    "EC2::SecurityGroupIngress": ("ec2", RULE, {
        "GroupId": "AuthorizeSecurityGroupIngress.GroupId",
        "CidrIp": f"{RULE}.IpRanges.*.CidrIp",
        "SourceSecurityGroupId": f"{RULE}.UserIdGroupPairs.*.GroupId",
        "Description": f"{RULE}.UserIdGroupPairs.*.Description",
    }),
    "EC2::Subnet": ("ec2", "CreateSubnet", EC2_TAGS),
    "EC2::SubnetRouteTableAssociation": ("ec2", "AssociateRouteTable", {}),
    "EC2::VPC": ("ec2", "CreateVpc", {
        "EnableDnsHostnames": "ModifyVpcAttribute.EnableDnsHostnames.Value",
        "EnableDnsSupport": "ModifyVpcAttribute.EnableDnsSupport.Value",
        **EC2_TAGS,
    }),
    "EC2::VPCEndpoint": ("ec2", "CreateVpcEndpoint", {}),
    "EC2::VPCGatewayAttachment": ("ec2", "AttachInternetGateway", {}),
    "EC2::Volume": ("ec2", "CreateVolume", EC2_TAGS),
    "ElasticLoadBalancingV2::Listener": ("elbv2", "CreateListener", {}),
    "ElasticLoadBalancingV2::LoadBalancer": ("elbv2", "CreateLoadBalancer", {"LoadBalancerAttributes": "ModifyLoadBalancerAttributes.Attributes"}),
    "ElasticLoadBalancingV2::TargetGroup": ("elbv2", "CreateTargetGroup", {
        "TargetGroupAttributes": "ModifyTargetGroupAttributes.Attributes",
        "Targets": "RegisterTargets.Targets",
    }),
    "IAM::InstanceProfile": ("iam", "CreateInstanceProfile", {"Roles": ("AddRoleToInstanceProfile.RoleName", lambda roles: roles[0])}),
    "IAM::Role": ("iam", "CreateRole", {
        "AssumeRolePolicyDocument": ("CreateRole.AssumeRolePolicyDocument", as_json),
        "ManagedPolicyArns": "AttachRolePolicy.PolicyArn.each",
        "Policies": ("PutRolePolicy.each", each(policy)),
    }),
    "Logs::LogGroup": ("logs", "CreateLogGroup", {"RetentionInDays": "PutRetentionPolicy.retentionInDays"}),
    "S3::Bucket": ("s3", "CreateBucket", {
        "BucketEncryption": ("PutBucketEncryption.ServerSideEncryptionConfiguration.Rules.*.ApplyServerSideEncryptionByDefault",
                             lambda encryption: encryption["ServerSideEncryptionConfiguration"][0]["ServerSideEncryptionByDefault"]),
        "LifecycleConfiguration": ("PutBucketLifecycleConfiguration.LifecycleConfiguration.Rules", lambda rules: list(map(lifecycle_rule, rules["Rules"]))),
        "PublicAccessBlockConfiguration": "PutPublicAccessBlock.PublicAccessBlockConfiguration",
        "VersioningConfiguration": "PutBucketVersioning.VersioningConfiguration",
    }),
    "S3::BucketPolicy": ("s3", "PutBucketPolicy", {"PolicyDocument": ("PutBucketPolicy.Policy", as_json)}),
    "SNS::Subscription": ("sns", "Subscribe", {}),
    "SNS::Topic": ("sns", "CreateTopic", {"TopicName": "CreateTopic.Name"}),
    "SecretsManager::Secret": ("secretsmanager", "CreateSecret", {"GenerateSecretString": "GetRandomPassword"}),
}


def shape_at(service, place):
    service, _colon, place = place.rpartition(":") if ":" in place else (service, "", place)
    operation, *members = place.split(".")
    shape = service_model(service).operation_model(operation).input_shape
    for name in members:
        shape = shape.member if name == "*" else shape.members[name]
    return shape


def resource_problems(resource_type, properties):
    """Like problems, but also reports a type or property that maps to no call, so that nothing goes unchecked."""
    if resource_type.removeprefix("AWS::") not in RESOURCES:
        yield (), f"RESOURCES in test/models.py does not say which call makes a {resource_type}"
        return
    service, call, elsewhere = RESOURCES[resource_type.removeprefix("AWS::")]
    for name, value in properties.items():
        if name not in elsewhere:
            yield from problems({name: value}, shape_at(service, call), (), True) if call else [((name,), "there is no such property")]
        elif elsewhere[name] and value is not UNKNOWN:
            place, convert = elsewhere[name] if isinstance(elsewhere[name], tuple) else (elsewhere[name], lambda same: same)
            # A place that ends with .each takes a call for each item.
            for item in convert(value) if place.endswith(".each") else [convert(value)]:
                yield from problems(item, shape_at(service, place.removesuffix(".each")), (name,), True)
